/// `millrace partition`: moves, balances and elects, and shows what is under way.
@NullMarked
package io.millrace.cli.partition;

import org.jspecify.annotations.NullMarked;
