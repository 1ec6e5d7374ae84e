/// Forms of records that people read and write: lines, JSON, CSV and dumps.
///
/// A [RecordReader] turns one form of input (lines, JSON, CSV, a dump) into records; a
/// [RecordPrinter] turns records into one form of output. Knows no cluster.
@NullMarked
package io.millrace.cli.records.text;

import org.jspecify.annotations.NullMarked;
