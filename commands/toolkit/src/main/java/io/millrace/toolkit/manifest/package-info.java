/// Reads and writes the YAML files of `millrace apply`: Strimzi's resources, and further kinds in
/// their style. They become the items of a backup.
@NullMarked
package io.millrace.toolkit.manifest;

import org.jspecify.annotations.NullMarked;
