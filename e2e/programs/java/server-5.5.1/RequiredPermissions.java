import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.rocketmq.auth.authorization.builder.DefaultAuthorizationContextBuilder;
import org.apache.rocketmq.auth.authorization.exception.AuthorizationException;
import org.apache.rocketmq.auth.config.AuthConfig;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestHeaderRegistry;

/** Arguments: cluster name, input file (one base64 frame per line), output file (the permissions that each requires, or why it is denied). */
public class RequiredPermissions {
    public static void main(String[] args) throws Exception {
        RequestHeaderRegistry.getInstance().initialize();
        AuthConfig config = new AuthConfig();
        config.setClusterName(args[0]);
        DefaultAuthorizationContextBuilder builder = new DefaultAuthorizationContextBuilder(config);
        ChannelHandlerContext channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter()).pipeline().firstContext();
        List<String> lines = new ArrayList<>();
        for (String frame : Files.readAllLines(Paths.get(args[1]))) {
            try {
                lines.add(builder.build(channel, RemotingCommand.decode(Base64.getDecoder().decode(frame))).stream()
                    .map(one -> one.getResourceKey() + " "
                        + one.getActions().stream().map(action -> action.getName()).sorted().collect(Collectors.joining("|")))
                    .sorted()
                    .collect(Collectors.joining(", ")));
            } catch (AuthorizationException denial) {
                lines.add("denied: " + denial.getMessage());
            }
        }
        Files.write(Paths.get(args[2]), lines);
        System.exit(0);
    }
}
