/// The group coordinator: Kafka's group service, following the metadata. Group membership,
/// assignment and committed offsets are decided there.
///
/// **Topic deletion does not block.** Kafka's service blocks the metadata thread until the offsets
/// are deleted, which would deadlock an event loop. Millrace passes the image to the service, and
/// the deletions to the coordinator runtime.
@NullMarked
package io.millrace.coordination.group;

import org.jspecify.annotations.NullMarked;
