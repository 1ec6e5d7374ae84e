/// `millrace config`: settings of topics, brokers and the cluster while it runs.
@NullMarked
package io.millrace.cli.config;

import org.jspecify.annotations.NullMarked;
