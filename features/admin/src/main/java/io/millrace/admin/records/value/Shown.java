package io.millrace.admin.records.value;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A value as the pages get it.
///
/// @param text null where there is none, or nobody may see any of it
/// @param cut whether there is more
/// @param bytes as they are stored
/// @param masked whether something of it was replaced
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record Shown(
    @JsonInclude(JsonInclude.Include.ALWAYS) Form form,
    @Nullable String text,
    boolean cut,
    @JsonInclude(JsonInclude.Include.ALWAYS) int bytes,
    boolean masked) {}
