/// `millrace tier`: what lies in remote storage, whether it is sound, and how it gets into a new
/// cluster.
@NullMarked
package io.millrace.cli.tier;

import org.jspecify.annotations.NullMarked;
