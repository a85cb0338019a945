//! How a program talks to the suite that started it: arguments are name=value pairs, each event is one JSON object on a line of standard
//! output, and the end of standard input asks the program to stop.

use std::collections::HashMap;
use std::io::{Read, Write};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rocketmq::conf::{ClientOption, ProducerOption, SimpleConsumerOption};
use rocketmq::error::ClientError;
use rocketmq::model::transaction::TransactionChecker;
use rocketmq::{Producer, SimpleConsumer};

/// The name=value pairs of the command line.
pub struct Options(HashMap<String, String>);

impl Options {
    pub fn from_arguments() -> Self {
        let pairs = std::env::args().skip(1);
        let pair = |argument: String| {
            let (name, value) = argument.split_once('=').expect("name=value");
            (name.to_owned(), value.to_owned())
        };
        Options(pairs.map(pair).collect())
    }

    /// An argument that must be there.
    pub fn text(&self, name: &str) -> &str {
        self.0
            .get(name)
            .unwrap_or_else(|| panic!("missing argument {name}"))
    }

    /// Where the proxy is. A call may take `timeout`.
    fn client(&self, timeout: Duration) -> ClientOption {
        let mut option = ClientOption::default();
        option.set_access_url(self.text("endpoint"));
        option.set_enable_tls(false);
        option.set_timeout(timeout);
        option.set_long_polling_timeout(Duration::from_secs(10));
        option
    }

    /// A producer that runs, also of transactions.
    pub async fn producer(
        &self,
        topics: Vec<String>,
        timeout: Duration,
        checker: Box<TransactionChecker>,
    ) -> Result<Producer, ClientError> {
        let mut option = ProducerOption::default();
        option.set_topics(topics);
        let mut producer =
            Producer::new_transaction_producer(option, self.client(timeout), checker)?;
        producer.start().await?;
        Ok(producer)
    }

    /// A consumer that runs, in the group of the arguments.
    pub async fn consumer(
        &self,
        topics: Vec<String>,
        timeout: Duration,
    ) -> Result<SimpleConsumer, ClientError> {
        let mut option = SimpleConsumerOption::default();
        option.set_topics(topics);
        option.set_consumer_group(self.text("group"));
        let mut consumer = SimpleConsumer::new(option, self.client(timeout))?;
        consumer.start().await?;
        Ok(consumer)
    }
}

/// Writes one event.
pub fn emit(event: serde_json::Value) {
    // Standard output is closed: the test has ended.
    if writeln!(std::io::stdout().lock(), "{event}").is_err() {
        std::process::exit(3);
    }
}

/// Returns when standard input has ended.
pub fn await_stop() {
    let _ = std::io::stdin().read_to_end(&mut Vec::new());
}

/// Seconds since 1970, as the client wants them for delays.
pub fn now_seconds() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    since.expect("a clock after 1970").as_secs() as i64
}
