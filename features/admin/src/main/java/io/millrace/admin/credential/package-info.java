/// The management operations on certificates and on the connections of removed users.
@NullMarked
package io.millrace.admin.credential;

import org.jspecify.annotations.NullMarked;
