/// Data directories: who they belong to, how an empty one becomes part of a cluster, and when that
/// is refused.
///
/// ## Markers outside the data
///
/// **A node from `cluster init` formats itself only once** (`FirstStart`). Its ids are in
/// `first-start.properties`, so that `server.properties` has only settings. Deleting that file
/// after use would not be enough: the service cannot write to `/etc`, and the file may be copied
/// again. A deadline would depend on clocks, and still allow a second format before it. So the node
/// leaves an empty marker file outside its log directories, which holds even if all nodes lose
/// their mounts together. It also asks its peers whether it is registered, which covers a
/// reinstalled host.
///
/// **A standalone node leaves a marker too** (`KnownData`), named after its metadata directory,
/// because it has no cluster id before it formats. Tests delete their data on purpose, so the
/// marker alone must not refuse a start. It names the volume, and a hard link to `meta.properties`
/// shows whether a folder on the marker's own volume was moved or deleted. Exempting temporary
/// folders instead would leave data there unprotected, and refuse tests that run elsewhere.
@NullMarked
package io.millrace.metadata.format;

import org.jspecify.annotations.NullMarked;
