package io.millrace.simulation.rewrite;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Replaces, in the code of one class, the calls whose results differ between runs:
///
/// - `Set.of`, `Map.of`, `copyOf`, `ofEntries`, `Collectors.toUnmodifiableSet/Map`: iterate in an
///   order that is salted at each start of the JVM. Their results are put in order.
/// - `UUID.randomUUID`, `ThreadLocalRandom`, `Math.random`: drawn from the run's seed.
/// - `System.currentTimeMillis`, `nanoTime`: read from the virtual clock.
final class CallRewrite {

  private static final ClassDesc TARGET = ClassDesc.of(Deterministic.class.getName());
  private static final ClassDesc SET = ClassDesc.of("java.util.Set");
  private static final ClassDesc MAP = ClassDesc.of("java.util.Map");
  private static final ClassDesc COLLECTOR = ClassDesc.of("java.util.stream.Collector");
  private static final Set<String> MAKES_SET = Set.of("of", "copyOf");
  private static final Set<String> MAKES_MAP = Set.of("of", "copyOf", "ofEntries");
  private static final Set<String> COLLECTS = Set.of("toUnmodifiableSet", "toUnmodifiableMap");

  private CallRewrite() {}

  static byte[] apply(byte[] classFile) {
    ClassFile format = ClassFile.of(ClassFile.StackMapsOption.STACK_MAPS_WHEN_REQUIRED);
    ClassModel model = format.parse(classFile);
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof MemberRefEntry member
          && (isReplaced(member) || unordered(member) != null)) {
        return format.transformClass(
            model, ClassTransform.transformingMethodBodies(CallRewrite::rewrite));
      }
    }
    return classFile;
  }

  private static void rewrite(CodeBuilder code, CodeElement element) {
    if (!(element instanceof InvokeInstruction call) || call.opcode() != Opcode.INVOKESTATIC) {
      code.with(element);
    } else if (isReplaced(call.method())) {
      code.invokestatic(TARGET, call.name().stringValue(), call.typeSymbol());
    } else {
      code.with(element);
      ClassDesc result = unordered(call.method());
      if (result != null) {
        code.invokestatic(TARGET, "ordered", MethodTypeDesc.of(result, result));
      }
    }
  }

  /// The type of a method's result, if that has to be put in order.
  private static @Nullable ClassDesc unordered(MemberRefEntry method) {
    String name = method.name().stringValue();
    return switch (method.owner().asInternalName()) {
      case "java/util/Set" -> MAKES_SET.contains(name) ? SET : null;
      case "java/util/Map" -> MAKES_MAP.contains(name) ? MAP : null;
      case "java/util/stream/Collectors" -> COLLECTS.contains(name) ? COLLECTOR : null;
      default -> null;
    };
  }

  private static boolean isReplaced(MemberRefEntry method) {
    String name = method.name().stringValue();
    return switch (method.owner().asInternalName()) {
      case "java/util/UUID" -> name.equals("randomUUID");
      case "java/lang/Math" -> name.equals("random");
      case "java/lang/System" -> name.equals("currentTimeMillis") || name.equals("nanoTime");
      default -> false;
    };
  }
}
