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
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/// Lets a fault suspend a request between its append and its wait for replication, where it holds
/// no lock.
public final class StallPoints {
  private static final String OWNER = "io.millrace.replication.partition.Partition";
  private static final String METHOD = "awaitAck";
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
    if (!name.equals(OWNER)) {
      return classFile;
    }
    ClassModel type = ClassFile.of().parse(classFile);
    Predicate<MethodModel> isTarget = method -> method.methodName().equalsString(METHOD);
    if (type.methods().stream().noneMatch(isTarget)) {
      throw new IllegalStateException(OWNER + " has no method " + METHOD);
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
