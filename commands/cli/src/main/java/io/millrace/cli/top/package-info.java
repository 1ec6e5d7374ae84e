/// `millrace top`: what a cluster does right now, redrawn in the terminal.
///
/// A [io.millrace.cli.top.Sample] is what one look has asked the brokers. Two of them give
/// [io.millrace.cli.top.Figures], and a [io.millrace.cli.top.Page] draws these as the
/// [io.millrace.cli.top.View] wants it. Only [io.millrace.cli.top.Screen] knows the terminal.
@NullMarked
package io.millrace.cli.top;

import org.jspecify.annotations.NullMarked;
