/// Idempotent producers and open transactions: what a log remembers of each producer id (KIP-98).
///
/// Data-plane dialect, under the guard of the log. [ProducerState] judges and notes batches of one
/// producer; [ProducerTable] holds all of them, packed in [ProducerRows], with the transactions;
/// [ProducerSnapshot] is the file format that carries them over a restart.
@NullMarked
package io.millrace.log.producer;

import org.jspecify.annotations.NullMarked;
