/// Counts the brokers' work in the simulator. The counts and their current values are in
/// `docs/internals/work-counts.md`.
///
/// The probes are inserted when classes are loaded, in a separate JVM without `assert` and the
/// optimizing compiler. They exclude the clients and the simulator, and therefore also the real
/// runtime that it replaces: Netty, TLS and the supervision of disks. The most expensive tenth of
/// the samples is discarded, because it contains the background work.
///
/// CI fails if a count is 10 % above or below its value in `work-counts.properties`.
/// `-Dreference.update=true` rewrites that file.
///
/// `-Dcounts.sites=true` adds the 25 methods with the most of each count. A slice of CI also counts
/// the full load.
///
/// ## Growth
///
/// One broker has 100, and then 4,000 partitions, producers and consumers (10,000 in a slice of
/// CI), all with quotas. No count of a request may grow by more than 25 % plus one. The requests
/// are Produce with its replication and reads, a new client's first request, OffsetCommit,
/// ListOffsets, Metadata, a group heartbeat, and a fetch of a partition that all consumers read.
///
/// ## The longest task
///
/// One broker has 4,000 partitions and connections, 5,000 groups and 9,000 ACLs. No task or
/// scheduler turn of a connection loop may exceed 110,000 steps during any advertised API, any
/// registered operation, a scrape, any started `PeriodicTask`, or a minute of timers (11 minutes on
/// three nodes in a slice of CI).
///
/// ## The control plane
///
/// `ControlPlaneWorkTest` counts the events of all nodes in a cluster without clients, with six
/// replicas per broker, and divides them by the brokers. The active controller's share is in
/// parentheses. CI compares 12 and 36 nodes, and allows a factor of two. `-Dsimulation.nodes=N`
/// selects another size; 200 nodes need about 3 GB of heap.
///
/// | nodes | all start together | 4 s idle | 4 s after one of three racks fails |
/// |---|---:|---:|---:|
/// | 12 | 827 (176) | 922 (206) | 708 (198) |
/// | 36 | 875 (127) | 1,243 (177) | 995 (215) |
/// | 78 | 989 (111) | 1,685 (165) | 1,500 (274) |
/// | 200 | 1,423 (104) | 3,433 (154) | 3,084 (451) |
@NullMarked
package io.millrace.simulation.work;

import org.jspecify.annotations.NullMarked;
