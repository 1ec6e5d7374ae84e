/// Files that people hand to the command, decoded as editors and spreadsheets save them.
@NullMarked
package io.millrace.toolkit.input;

import org.jspecify.annotations.NullMarked;
