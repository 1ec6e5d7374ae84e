/// Hot partitions: which partitions get more than their share of a topic's traffic, and the keys
/// that bring it there.
///
/// | class | job |
/// |---|---|
/// | [HotPartitions] | looks once a minute, and when somebody asks |
/// | [TrafficWindows] | bytes that each led partition got in the last minutes |
/// | [KeySampler] | reads stored batches of hot partitions on a worker |
/// | [KeyCount] | the busiest keys of one partition |
/// | [LeaderSurvey] | asks the other leaders of a topic |
/// | [TrafficOperations] | the requests of clients and of other brokers |
/// | [TopicTraffic] | the figures of a topic |
///
/// Nothing here is called by the path of a produced record. Partitions count their bytes anyway,
/// and keys are read from the log afterwards.
///
/// **Keys are read from the log afterwards,** so the produce path has no extra work, and a burst
/// can be analyzed after it ends. A worker reads evenly spaced batches, each weighted by the
/// records up to the next sample.
///
/// **A leader first compares its own partitions.** Others can only raise the even share, so most
/// brokers stop there. Otherwise it queries the other leaders, once a minute.
///
/// **All leaders use the same wall clock window,** so their clocks must agree within seconds. A
/// leader change restarts the topic's windows, since scaling unequal windows would misjudge bursts.
///
/// Consumer traffic is not counted.
@NullMarked
package io.millrace.management.hot;

import org.jspecify.annotations.NullMarked;
