/// `millrace cdc`: change data capture with Debezium. A capture is an ordinary connector, and its
/// configuration is the only record of it.
@NullMarked
package io.millrace.cli.cdc;

import org.jspecify.annotations.NullMarked;
