/// Blocking access to the brokers' reports for the console's pages.
@NullMarked
package io.millrace.console.report;

import org.jspecify.annotations.NullMarked;
