/// `millrace load`: its options and its report.
@NullMarked
package io.millrace.cli.load;

import org.jspecify.annotations.NullMarked;
