import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.RequestHeaderRegistry;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.tools.command.MQAdminStartup;
import org.apache.rocketmq.tools.command.SubCommand;

/** Reads RocketMQ's tables by reflection. Arguments: the output file (JSON), then the configuration classes. */
public class Tables {
    public static void main(String[] args) throws Exception {
        Map<String, Object> keys = new TreeMap<>();
        for (int i = 1; i < args.length; i++) keys.put(args[i], keysOf(Class.forName("org.apache.rocketmq." + args[i])));
        RequestHeaderRegistry.getInstance().initialize();
        Map<String, Object> tables = new TreeMap<>();
        tables.put("keys", keys);
        tables.put("requestCodes", constantsOf(RequestCode.class));
        tables.put("responseCodes", constantsOf(ResponseCode.class));
        tables.put("requestHeaders", headers("RequestHeader"));
        tables.put("responseHeaders", headers("ResponseHeader"));
        tables.put("reservedProperties", new TreeSet<>(MessageConst.STRING_HASH_SET));
        tables.put("systemTopics", new TreeSet<>(TopicValidator.getSystemTopicSet()));
        tables.put("closedTopics", new TreeSet<>(TopicValidator.getNotAllowedSendTopicSet()));
        tables.put("commands", commands());
        BrokerController broker = new BrokerController(
            new BrokerConfig(), new NettyServerConfig(), new NettyClientConfig(), new MessageStoreConfig());
        tables.put("systemGroups", new TreeSet<>(broker.getSubscriptionGroupManager().getSubscriptionGroupTable().keySet()));
        Files.write(Paths.get(args[0]), com.alibaba.fastjson2.JSON.toJSONBytes(tables));
        System.exit(0);
    }

    /** A key is a setter of a simple type, as in MixAll.properties2Object. Its default is "" if it is null or has no getter. */
    static Map<String, String> keysOf(Class<?> type) throws Exception {
        Object defaults = type.getConstructor().newInstance();
        Map<String, String> keys = new TreeMap<>();
        for (Method setter : type.getMethods()) {
            if (!setter.getName().startsWith("set") || setter.getParameterCount() != 1) continue;
            Class<?> value = setter.getParameterTypes()[0];
            if (!value.isPrimitive() && !value.isEnum() && !value.getPackageName().equals("java.lang")) continue;
            String name = setter.getName().substring(3);
            Object found = null;
            for (Method getter : type.getMethods()) {
                boolean matches = getter.getName().equals("get" + name) || getter.getName().equals("is" + name);
                if (matches && getter.getParameterCount() == 0) found = getter.invoke(defaults);
            }
            keys.put(Character.toLowerCase(name.charAt(0)) + name.substring(1), found == null ? "" : found.toString());
        }
        return keys;
    }

    static Map<String, Object> constantsOf(Class<?> type) throws Exception {
        Map<String, Object> constants = new TreeMap<>();
        for (Field field : type.getFields()) constants.put(field.getName(), field.get(null));
        return constants;
    }

    /** The fields of the headers whose class name has this suffix, by request code. */
    static Map<String, List<String>> headers(String suffix) throws Exception {
        Map<String, List<String>> headers = new TreeMap<>();
        for (Object code : constantsOf(RequestCode.class).values()) {
            Class<?> registered = RequestHeaderRegistry.getInstance().getRequestHeader(((Number) code).intValue());
            if (registered == null) continue;
            // For some codes, the registry has either the request's class or the response's.
            Class<?> header;
            try {
                header = Class.forName(registered.getName().replaceAll("(Request|Response)?Header$", "") + suffix);
            } catch (ClassNotFoundException absent) {
                if (suffix.equals("ResponseHeader")) continue;
                header = registered;
            }
            List<String> names = new ArrayList<>();
            for (Class<?> type = header; type != null; type = type.getSuperclass())
                for (Field field : type.getDeclaredFields())
                    if (!Modifier.isStatic(field.getModifiers())) names.add(field.getName());
            headers.put(code.toString(), names);
        }
        return headers;
    }

    /** The options of each subcommand of mqadmin. */
    static Map<String, Object> commands() throws Exception {
        MQAdminStartup.initCommand();
        Field list = MQAdminStartup.class.getDeclaredField("SUB_COMMANDS");
        list.setAccessible(true);
        Map<String, Object> commands = new TreeMap<>();
        for (Object one : (List<?>) list.get(null)) {
            SubCommand command = (SubCommand) one;
            List<Object> options = new ArrayList<>();
            for (Option option : command.buildCommandlineOptions(new Options()).getOptions()) {
                Map<String, Object> fields = new TreeMap<>();
                fields.put("short", option.getOpt());
                fields.put("long", option.getLongOpt().trim());
                fields.put("hasValue", option.hasArg());
                options.add(fields);
            }
            commands.put(command.commandName(), options);
        }
        return commands;
    }
}
