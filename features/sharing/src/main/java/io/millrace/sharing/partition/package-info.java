/// Connects a share-partition's delivery window to the log, the share coordinator and the
/// dead-letter topic. Confined to the group's loop.
@NullMarked
package io.millrace.sharing.partition;

import org.jspecify.annotations.NullMarked;
