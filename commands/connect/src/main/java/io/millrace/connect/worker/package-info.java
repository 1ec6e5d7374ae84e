/// Configures and runs a worker of Kafka Connect's distributed runtime.
@NullMarked
package io.millrace.connect.worker;

import org.jspecify.annotations.NullMarked;
