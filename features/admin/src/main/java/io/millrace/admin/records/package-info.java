/// Reads, searches and dumps stored records, for the command line and the console.
@NullMarked
package io.millrace.admin.records;

import org.jspecify.annotations.NullMarked;
