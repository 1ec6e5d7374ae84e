/// The state of cluster links in the metadata log, and atomic updates of it.
@NullMarked
package io.millrace.metadata.link;

import org.jspecify.annotations.NullMarked;
