/// Rows about a link between two single-node clusters.
@NullMarked
package io.millrace.benchmark.link;

import org.jspecify.annotations.NullMarked;
