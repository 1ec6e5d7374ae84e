/// `millrace link`: creates, inspects and switches links between clusters.
@NullMarked
package io.millrace.cli.link;

import org.jspecify.annotations.NullMarked;
