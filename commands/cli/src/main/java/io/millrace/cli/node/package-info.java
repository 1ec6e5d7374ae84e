/// `millrace dev` and `millrace start`: a node in this process.
///
/// Nothing here may load Kafka's client classes on the way to a running node; the training run of
/// the AOT cache is the one exception.
///
/// ## Startup time
///
/// | cost | cause | remedy |
/// |---|---|---|
/// | opening every jar | service lookups of `java.util.logging`, SLF4J and NIO | a small logging backend (`io.millrace.cli.logging`); services are set by properties |
/// | | resolving the local host name | done only for a listener without a host |
/// | | Netty's search for its native library | the library ships as a file |
/// | | a picocli class too old for the AOT cache | a node's start does not load picocli |
/// | reflection over platform MBeans | `KafkaYammerMetrics` starts a JMX reporter | a no-op `JmxReporter` in the command's jar |
/// | compiling startup code | JIT thresholds and training profiles (JEP 515) | trained methods are compiled after 1,024 calls instead of 128; without a profile, C2 starts at 30,000 calls. 50,000 warms up too slowly, and 10,000 slows failovers and large starts |
/// | replaying metadata | each restart changes every partition a dozen times; Kafka snapshots after 20 MB | a snapshot when idle (`metadata.SnapshotRule`) |
/// | bootstrapping type switches and record methods | JDK 25 does not cache them | methods or `instanceof` on the failover path; `RecordComparisons` warms them up |
/// | a first collection just as the broker regains leadership | startup fills the young generation | a clustered broker collects before it is unfenced (`World.tidyUp`) |
/// | initializing protocol tables, Netty and the random source | lazy initializers | a second thread runs them while the configuration is read (`Preloading`) |
/// | client classes | a cache shared with the commands | separate caches for nodes and commands |
///
/// `Admission` reads the metadata log once more than Kafka does, before any write: 14 to 25 ms for
/// 10,000 topics.
@NullMarked
package io.millrace.cli.node;

import org.jspecify.annotations.NullMarked;
