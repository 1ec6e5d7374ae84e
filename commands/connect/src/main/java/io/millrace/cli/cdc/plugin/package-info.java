/// Extends Debezium inside a Connect worker, through the public interfaces of both.
///
/// The worker copies this package into a jar beside Debezium's, so it may use only the JDK, Kafka's
/// clients, and the APIs of Connect and Debezium. Commands may use only `CaptureKeys`. Connector
/// configurations store the names of the public classes, so this package cannot be renamed.
@NullMarked
package io.millrace.cli.cdc.plugin;

import org.jspecify.annotations.NullMarked;
