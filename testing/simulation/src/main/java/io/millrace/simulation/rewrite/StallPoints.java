package io.millrace.simulation.rewrite;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/// Lets a fault suspend a request after its append and before its response, where it holds no lock.
public final class StallPoints {
  /// The method by class.
  private static final Map<String, String> POINTS =
      Map.of(
          "io.millrace.replication.partition.Appends", "awaitAck",
          "io.millrace.server.api.data.ConnectionProduces", "await");

  private static final List<Runnable> LISTENERS = new CopyOnWriteArrayList<>();

  private StallPoints() {}

  /// The listener runs in each step that reaches a stall point.
  public static void add(Runnable listener) {
    LISTENERS.add(listener);
  }

  public static void remove(Runnable listener) {
    LISTENERS.remove(listener);
  }

  static void clear() {
    LISTENERS.clear();
  }

  /// Called by the rewritten class.
  public static void reached() {
    LISTENERS.forEach(Runnable::run);
  }

  /// @param name as in [Class#getName]
  static byte[] insert(String name, byte[] classFile) {
    String point = POINTS.get(name);
    if (point == null) {
      return classFile;
    }
    ClassModel type = ClassFile.of().parse(classFile);
    Predicate<MethodModel> isTarget = method -> method.methodName().equalsString(point);
    if (type.methods().stream().noneMatch(isTarget)) {
      throw new IllegalStateException(name + " has no method " + point);
    }
    return ClassFile.of()
        .transformClass(type, ClassTransform.transformingMethodBodies(isTarget, new Prologue()));
  }

  private static final class Prologue implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      code.invokestatic(
          ClassDesc.of(StallPoints.class.getName()), "reached", ConstantDescs.MTD_void);
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      code.with(element);
    }
  }
}
