/// The group coordinator: Kafka's group service, following the metadata. Group membership,
/// assignment and committed offsets are decided there.
@NullMarked
package io.millrace.coordination.group;

import org.jspecify.annotations.NullMarked;
