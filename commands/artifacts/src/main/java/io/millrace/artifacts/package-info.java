/// Downloads jars by Maven coordinates. Ships in `lib/tools`, off a node's class path.
@NullMarked
package io.millrace.artifacts;

import org.jspecify.annotations.NullMarked;
