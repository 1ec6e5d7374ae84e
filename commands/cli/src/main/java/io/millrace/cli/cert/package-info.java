/// `millrace cert`: creates, shows and checks certificates.
@NullMarked
package io.millrace.cli.cert;

import org.jspecify.annotations.NullMarked;
