/// Links between clusters, and MirrorMaker 2, on real processes.
@NullMarked
package io.millrace.acceptance.links;

import org.jspecify.annotations.NullMarked;
