/// Translates the environment variables of Kafka's container images into a node's configuration.
@NullMarked
package io.millrace.cli.environment;

import org.jspecify.annotations.NullMarked;
