/// Calls about records: search, one record whole, export, and writing by hand.
///
/// [io.millrace.console.records.RecordCalls] names them all. Each asks for the visitor's rights
/// first: Read on the topic to see its records, Write to add some.
@NullMarked
package io.millrace.console.records;

import org.jspecify.annotations.NullMarked;
