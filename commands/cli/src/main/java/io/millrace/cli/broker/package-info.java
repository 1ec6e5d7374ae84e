/// `millrace broker`: lists, cordons, drains and removes brokers.
@NullMarked
package io.millrace.cli.broker;

import org.jspecify.annotations.NullMarked;
