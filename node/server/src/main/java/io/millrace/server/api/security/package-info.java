/// The APIs of sign-in and rights: SASL, delegation tokens, and descriptions of ACLs and SCRAM
/// users.
///
/// What they ask is decided in [io.millrace.security].
@NullMarked
package io.millrace.server.api.security;

import org.jspecify.annotations.NullMarked;
