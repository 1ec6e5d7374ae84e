/// The state of cluster links that the controller and the coordinators read, and atomic updates of
/// the metadata. The links' rules are in `io.millrace.linking`.
@NullMarked
package io.millrace.metadata.link;

import org.jspecify.annotations.NullMarked;
