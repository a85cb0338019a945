//! One producer and one consumer of the official 5.x client for Rust, until standard input ends.
//! Arguments and events: as java/grpc/batonmq/e2e/GrpcTraffic.java.

use std::collections::HashSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use batonmq_e2e::{await_stop, emit, now_seconds, Options};
use rocketmq::error::ClientError;
use rocketmq::model::common::{FilterExpression, FilterType};
use rocketmq::model::message::MessageBuilder;
use rocketmq::model::transaction::{Transaction, TransactionResolution};
use rocketmq::{Producer, SimpleConsumer};
use serde_json::json;

const TIMEOUT: Duration = Duration::from_secs(30);
const INVISIBLE: Duration = Duration::from_secs(20);

#[derive(Default)]
struct Traffic {
    topic: String,
    stopping: AtomicBool,
    open: Mutex<HashSet<u64>>,
    done: Mutex<HashSet<u64>>,
}

#[tokio::main]
async fn main() -> Result<(), ClientError> {
    let options = Options::from_arguments();
    let topic = options.text("topic").to_owned();
    let consumer = options.consumer(vec![topic.clone()], TIMEOUT).await?;
    let commit = Box::new(|_, _| TransactionResolution::COMMIT);
    let producer = options.producer(vec![topic.clone()], TIMEOUT, commit).await?;
    let traffic = Traffic { topic, ..Traffic::default() };
    emit(json!({ "event": "ready" }));
    let stop = async {
        tokio::task::spawn_blocking(await_stop).await.expect("standard input");
        traffic.stopping.store(true, Ordering::Relaxed);
    };
    tokio::join!(stop, traffic.produce(&producer), traffic.consume(&consumer));
    emit(json!({ "event": "done" }));
    std::process::exit(0);
}

fn succeeded<T>(call: &str, result: Result<T, ClientError>) -> Option<T> {
    result
        .map_err(|error| emit(json!({ "event": "failed", "call": call, "error": format!("{error:?}") })))
        .ok()
}

impl Traffic {
    fn stopping(&self) -> bool {
        self.stopping.load(Ordering::Relaxed)
    }

    async fn produce(&self, producer: &Producer) {
        let mut n = 0;
        while !self.stopping() {
            let start = Instant::now();
            if succeeded("send", self.send(producer, n).await).is_some() {
                if !self.done.lock().unwrap().contains(&n) {
                    self.open.lock().unwrap().insert(n);
                }
                emit(json!({ "event": "sent", "n": n, "ms": start.elapsed().as_millis() as u64 }));
            }
            n += 1;
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Every kind of message in turn.
    async fn send(&self, producer: &Producer, n: u64) -> Result<(), ClientError> {
        let message = MessageBuilder::builder().set_topic(&self.topic).set_body(n.to_string().into());
        match n % 4 {
            1 => producer.send(message.set_message_group("g").build()?).await.map(drop),
            2 => producer.send(message.set_delivery_timestamp(now_seconds() + 1).build()?).await.map(drop),
            3 => {
                let half = message.enable_transaction().build()?;
                producer.send_transaction_message(half).await?.commit().await
            }
            _ => producer.send(message.build()?).await.map(drop),
        }
    }

    async fn consume(&self, consumer: &SimpleConsumer) {
        let all = FilterExpression::new(FilterType::Tag, "*");
        while !self.stopping() || !self.open.lock().unwrap().is_empty() {
            let received = consumer.receive_with(&self.topic, &all, 16, INVISIBLE).await;
            for message in succeeded("receive", received).unwrap_or_default() {
                let n: u64 = String::from_utf8_lossy(message.body()).parse().expect("a number");
                emit(json!({ "event": "received", "n": n }));
                if succeeded("ack", consumer.ack(&message).await).is_some() {
                    self.done.lock().unwrap().insert(n);
                    self.open.lock().unwrap().remove(&n);
                }
            }
        }
    }
}
