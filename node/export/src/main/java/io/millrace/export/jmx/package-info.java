/// Kafka's MBeans, as a read-only view of a node's metrics.
///
/// `JmxView` decides when to collect the metrics, `BeanValues` translates one collection with
/// `BeanTable`, and `BeanRegistry` publishes the result. An MBean holds only the values of the last
/// collection, so reading it takes no lock of the node.
@NullMarked
package io.millrace.export.jmx;

import org.jspecify.annotations.NullMarked;
