/// Compares a table with its topic while both change, and deletes the keys that only the topic has.
@NullMarked
package io.millrace.connect.cdc.verify;

import org.jspecify.annotations.NullMarked;
