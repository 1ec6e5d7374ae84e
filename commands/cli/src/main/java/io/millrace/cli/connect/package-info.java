/// `millrace connect`: runs a Kafka Connect worker, and manages the connectors of any Connect
/// cluster.
@NullMarked
package io.millrace.cli.connect;

import org.jspecify.annotations.NullMarked;
