/// Who a browser is: a token in `millrace dev`, passwords or OpenID Connect elsewhere.
@NullMarked
package io.millrace.console.signin;

import org.jspecify.annotations.NullMarked;
