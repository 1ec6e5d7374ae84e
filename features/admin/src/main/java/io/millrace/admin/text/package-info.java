/// Formats counts, durations and shell commands, and bounds the cost of regular expressions.
@NullMarked
package io.millrace.admin.text;

import org.jspecify.annotations.NullMarked;
