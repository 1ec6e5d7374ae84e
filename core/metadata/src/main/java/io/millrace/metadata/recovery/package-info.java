/// Rebuilds a quorum that has lost its majority, and fences its former voters (decision 45).
@NullMarked
package io.millrace.metadata.recovery;

import org.jspecify.annotations.NullMarked;
