/// `millrace completion`: what the Tab key offers in a shell.
@NullMarked
package io.millrace.cli.completion;

import org.jspecify.annotations.NullMarked;
