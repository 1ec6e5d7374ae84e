/// `millrace feature`: the levels of a cluster's features, such as `metadata.version`.
@NullMarked
package io.millrace.cli.feature;

import org.jspecify.annotations.NullMarked;
