/// `millrace produce` and `millrace consume`: users' records from text and to text.
///
/// The forms of records are in [io.millrace.cli.records.text]. Input is read through an [Input],
/// whose beginning is checked before the first record is sent. Works against Apache Kafka as well.
@NullMarked
package io.millrace.cli.records;

import org.jspecify.annotations.NullMarked;
