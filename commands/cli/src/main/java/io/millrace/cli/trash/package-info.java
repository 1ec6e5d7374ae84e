/// The commands `millrace trash list`, `restore` and `purge`.
@NullMarked
package io.millrace.cli.trash;

import org.jspecify.annotations.NullMarked;
