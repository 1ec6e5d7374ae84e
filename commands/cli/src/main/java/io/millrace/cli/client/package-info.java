/// Shared by commands that connect to a cluster: connection options and the warnings of Kafka's
/// clients.
///
/// All of it works against Apache Kafka as well.
@NullMarked
package io.millrace.cli.client;

import org.jspecify.annotations.NullMarked;
