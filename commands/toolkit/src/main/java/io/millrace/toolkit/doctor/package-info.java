/// Examines the data directories of a stopped node.
@NullMarked
package io.millrace.toolkit.doctor;

import org.jspecify.annotations.NullMarked;
