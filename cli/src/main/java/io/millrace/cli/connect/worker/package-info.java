/// Configures and runs a worker of Kafka Connect's distributed runtime.
@NullMarked
package io.millrace.cli.connect.worker;

import org.jspecify.annotations.NullMarked;
