/// The audit log: who signed in, who was refused, who changed what.
///
/// ```
///  Authentication, AuditedAuthorization, ChangeInterceptor --event--> AuditLog --line--> AuditFile
///                                                                                \-----> AuditTopic
/// ```
///
/// Nobody who serves a client waits for it. Where disk or topic fall behind, events are lost, and
/// the next line tells how many. A line holds no passwords, tokens, or values of brokers' settings.
@NullMarked
package io.millrace.management.audit;

import org.jspecify.annotations.NullMarked;
