//! Sends every kind of message with the official 5.x client for Rust, and consumes them, until its standard input ends.
//! Arguments and events: as java/grpc/batonmq/e2e/GrpcClient.java.

use std::collections::HashSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use batonmq_e2e::{await_stop, emit, now_seconds, Options};
use rocketmq::error::ClientError;
use rocketmq::model::common::{FilterExpression, FilterType};
use rocketmq::model::message::MessageBuilder;
use rocketmq::model::transaction::{Transaction, TransactionResolution};
use rocketmq::{Producer, SimpleConsumer};
use serde_json::json;

const TOPICS: [&str; 4] = ["orders", "steps", "later", "payments"];
const TIMEOUT: Duration = Duration::from_secs(10);
/// The shortest invisible time that a proxy accepts.
const INVISIBLE: Duration = Duration::from_secs(10);
type Seen = Arc<Mutex<HashSet<String>>>;

#[tokio::main]
async fn main() -> Result<(), ClientError> {
    let options = Options::from_arguments();
    let suffix = options.text("suffix").to_owned();
    let topics: Vec<String> = TOPICS.iter().map(|topic| format!("{topic}{suffix}")).collect();
    let seen = Seen::default();
    for topic in &topics {
        let consumer = options.consumer(vec![topic.clone()], TIMEOUT).await?;
        tokio::spawn(consume(consumer, topic.clone(), seen.clone()));
    }
    let checker = Box::new(|_, message: rocketmq::model::message::MessageView| {
        let body = String::from_utf8_lossy(message.body()).into_owned();
        emit(json!({ "event": "asked", "body": body }));
        match body.as_str() {
            "forgotten" => TransactionResolution::COMMIT,
            _ => TransactionResolution::UNKNOWN,
        }
    });
    let producer = options.producer(topics, TIMEOUT, checker).await?;
    let sender = Sender { producer, suffix };
    while !TOPICS.iter().all(|topic| seen.lock().unwrap().contains(&format!("begin {topic}"))) {
        sender.normal("begin orders").await?;
        sender.step("begin steps", "first").await?;
        sender.later("begin later", 0).await?;
        sender.transaction("begin payments").await?.commit().await?;
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    emit(json!({ "event": "ready" }));
    sender.normal("rejected once").await?;
    for n in 0..5 {
        sender.step(&format!("step {n}"), "g").await?;
    }
    sender.later("in 2 s", 2).await?;
    sender.transaction("paid").await?.commit().await?;
    sender.transaction("rolled back").await?.rollback().await?;
    sender.transaction("forgotten").await?;
    emit(json!({ "event": "sent" }));
    tokio::task::spawn_blocking(await_stop).await.expect("standard input");
    std::process::exit(0);
}

struct Sender {
    producer: Producer,
    suffix: String,
}

impl Sender {
    fn topic(&self, name: &str) -> String {
        format!("{name}{}", self.suffix)
    }

    async fn normal(&self, body: &str) -> Result<(), ClientError> {
        let message = MessageBuilder::builder().set_topic(self.topic("orders")).set_body(body.into());
        self.producer.send(message.build()?).await.map(drop)
    }

    async fn step(&self, body: &str, group: &str) -> Result<(), ClientError> {
        let message = MessageBuilder::fifo_message_builder(self.topic("steps"), body.into(), group);
        self.producer.send(message.build()?).await.map(drop)
    }

    async fn later(&self, body: &str, seconds: i64) -> Result<(), ClientError> {
        let at = now_seconds() + seconds;
        let message = MessageBuilder::delay_message_builder(self.topic("later"), body.into(), at);
        self.producer.send(message.build()?).await.map(drop)
    }

    async fn transaction(&self, body: &str) -> Result<impl Transaction, ClientError> {
        let message = MessageBuilder::transaction_message_builder(self.topic("payments"), body.into());
        self.producer.send_transaction_message(message.build()?).await
    }
}

async fn consume(consumer: SimpleConsumer, topic: String, seen: Seen) {
    let all = FilterExpression::new(FilterType::Tag, "*");
    loop {
        let messages = match consumer.receive_with(&topic, &all, 16, INVISIBLE).await {
            Ok(messages) => messages,
            Err(error) => {
                eprintln!("receive from {topic}: {error}");
                continue;
            }
        };
        for message in messages {
            let body = String::from_utf8_lossy(message.body()).into_owned();
            let attempt = message.delivery_attempt();
            emit(json!({ "event": "received", "body": body, "attempt": attempt }));
            let rejected = body == "rejected once" && attempt == 1;
            seen.lock().unwrap().insert(body);
            if !rejected {
                if let Err(error) = consumer.ack(&message).await {
                    eprintln!("acknowledge: {error}");
                }
            }
        }
    }
}
