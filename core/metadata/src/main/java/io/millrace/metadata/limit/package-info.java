/// The limits of prefixes of topic names, and how topics count against them. Control plane.
@NullMarked
package io.millrace.metadata.limit;

import org.jspecify.annotations.NullMarked;
