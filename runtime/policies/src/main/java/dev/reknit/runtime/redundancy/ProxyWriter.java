package dev.reknit.runtime.redundancy;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import dev.reknit.Key;
import dev.reknit.runtime.PooledMethod;
import dev.reknit.runtime.input.ReadOnce;
import dev.reknit.runtime.internal.SourceProbe;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the class file of a {@link PoolProxy} subclass, and loads it as a hidden class next to the class that declares
 * the field. {@link PoolProxy} shows the form of the generated code.
 */
final class ProxyWriter {
    private static final ClassDesc SUPERCLASS = describe(PoolProxy.class);
    private static final MethodType CONSTRUCTOR = MethodType.methodType(void.class, Object.class, Method[].class);

    private final CodeBuilder code;
    private final Class<?> type;
    private final Method method;
    private final int number;

    private ProxyWriter(CodeBuilder code, Class<?> type, Method method, int number) {
        this.code = code;
        this.type = type;
        this.method = method;
        this.number = number;
    }

    /** Creates the proxies of one field. */
    record Factory(MethodHandle constructor, Method[] methods) {
        Object create(Group group) throws Throwable {
            return constructor.invokeExact((Object) group, methods);
        }
    }

    /**
     * Generates the class for a field.
     *
     * @param lookup a full-privilege lookup of the class with the field
     * @param type the field's interface
     * @return null if that is impossible, such as when a result type is inaccessible to the class
     */
    static @Nullable Factory generate(MethodHandles.Lookup lookup, Class<?> type) {
        if (SourceProbe.IN_NATIVE_IMAGE) {
            return null; // An image cannot define classes.
        }
        try {
            Map<String, Method> methods = new LinkedHashMap<>();
            for (Method each : type.getMethods()) {
                MethodType shape = MethodType.methodType(each.getReturnType(), each.getParameterTypes());
                if (!Modifier.isStatic(each.getModifiers()) && !isOfObject(each)) {
                    methods.putIfAbsent(each.getName() + shape.toMethodDescriptorString(), each);
                    checkAccessible(lookup, each.getReturnType());
                }
            }
            checkAccessible(lookup, type);
            Method[] all = methods.values().toArray(Method[]::new);
            byte[] classFile = write(ClassDesc.of(lookup.lookupClass().getName() + "$reknit$PoolProxy"), type, all);
            MethodHandles.Lookup generated = lookup.defineHiddenClass(classFile, false);
            MethodHandle constructor = generated.findConstructor(generated.lookupClass(), CONSTRUCTOR);
            return new Factory(constructor.asType(CONSTRUCTOR.changeReturnType(Object.class)), all);
        } catch (ReflectiveOperationException | LinkageError | RuntimeException impossible) {
            return null; // Fall back to a JDK proxy, which behaves the same but is slower.
        }
    }

    private static void checkAccessible(MethodHandles.Lookup lookup, Class<?> type) throws IllegalAccessException {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        if (!element.isPrimitive()) {
            Class<?> _ = lookup.accessClass(element);
        }
    }

    private static boolean isOfObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(each -> each.getName().equals(method.getName())
                        && Arrays.equals(each.getParameterTypes(), method.getParameterTypes()));
    }

    private static byte[] write(ClassDesc name, Class<?> type, Method[] methods) {
        return ClassFile.of().build(name, proxy -> {
            proxy.withFlags(ClassFile.ACC_FINAL | ClassFile.ACC_SUPER | ClassFile.ACC_SYNTHETIC)
                    .withSuperclass(SUPERCLASS)
                    .withInterfaceSymbols(describe(type));
            MethodTypeDesc constructor = signature(void.class, CONSTRUCTOR.parameterArray());
            proxy.withMethodBody(
                    INIT_NAME,
                    constructor,
                    ClassFile.ACC_PUBLIC,
                    code -> code.aload(0)
                            .aload(1)
                            .aload(2)
                            .invokespecial(SUPERCLASS, INIT_NAME, constructor)
                            .return_());
            for (int i = 0; i < methods.length; i++) {
                Method method = methods[i];
                int number = i;
                proxy.withMethodBody(
                        method.getName(),
                        signature(method.getReturnType(), method.getParameterTypes()),
                        ClassFile.ACC_PUBLIC,
                        code -> new ProxyWriter(code, type, method, number).emitBody());
            }
        });
    }

    /** Emits the direct call of a member and its exception handler, if the method allows that, and the slow path. */
    private void emitBody() {
        if (allowsDirectCall()) {
            int slot = code.allocateLocal(TypeKind.REFERENCE);
            Label slowPath = code.newLabel();
            code.aload(0).invokevirtual(SUPERCLASS, "first", signature(Object.class));
            code.astore(slot).aload(slot).ifnull(slowPath);
            int stamp = code.allocateLocal(TypeKind.LONG);
            code.aload(0).aload(slot).invokevirtual(SUPERCLASS, "reknit$begin", signature(long.class, Object.class));
            code.lstore(stamp);
            Label start = code.newBoundLabel();
            emitDirectCall(slot);
            Label end = code.newBoundLabel();
            code.aload(0)
                    .aload(slot)
                    .lload(stamp)
                    .invokevirtual(SUPERCLASS, "succeeded", signature(void.class, Object.class, long.class));
            code.return_(TypeKind.from(method.getReturnType()));

            int failure = code.allocateLocal(TypeKind.REFERENCE);
            code.exceptionCatchAll(start, end, code.newBoundLabel());
            code.astore(failure).aload(0).aload(slot).lload(stamp).aload(failure);
            emitDelegation("failed", Object.class, long.class, Throwable.class, int.class, Object[].class);
            code.labelBinding(slowPath);
        }
        code.aload(0);
        emitDelegation("call", int.class, Object[].class);
    }

    private boolean allowsDirectCall() {
        return !PooledMethod.isAsynchronous(method)
                && !ReadOnce.isAnyRewindable(method.getParameterTypes(), /* countsKept= */ true)
                && Arrays.stream(method.getParameters()).noneMatch(each -> each.isAnnotationPresent(Key.class));
    }

    private void emitDirectCall(int slot) {
        code.aload(0).aload(slot).invokevirtual(SUPERCLASS, "reknit$instance", signature(Object.class, Object.class));
        code.checkcast(describe(type));
        Class<?>[] parameters = method.getParameterTypes();
        for (int i = 0; i < parameters.length; i++) {
            code.loadLocal(TypeKind.from(parameters[i]), code.parameterSlot(i));
        }
        code.invokeinterface(describe(type), method.getName(), signature(method.getReturnType(), parameters));
        if (!method.getReturnType().isPrimitive()) {
            code.dup().aload(0).swap().aload(slot).loadConstant(number);
            code.invokevirtual(
                    SUPERCLASS, "reknit$check", signature(void.class, Object.class, Object.class, int.class));
        }
    }

    /** Calls a method of the superclass that also takes the number and the arguments, and returns its result. */
    private void emitDelegation(String name, Class<?>... types) {
        Class<?>[] parameters = method.getParameterTypes();
        code.loadConstant(number).loadConstant(parameters.length).anewarray(CD_Object);
        for (int i = 0; i < parameters.length; i++) {
            code.dup().loadConstant(i).loadLocal(TypeKind.from(parameters[i]), code.parameterSlot(i));
            if (parameters[i].isPrimitive()) {
                Class<?> box = OwnerMethod.boxed(parameters[i]);
                code.invokestatic(describe(box), "valueOf", signature(box, parameters[i]));
            }
            code.aastore();
        }
        code.invokevirtual(SUPERCLASS, name, signature(Object.class, types));
        Class<?> result = method.getReturnType();
        if (result != void.class) {
            ClassDesc boxed = describe(OwnerMethod.boxed(result));
            code.checkcast(boxed);
            if (result.isPrimitive()) {
                code.invokevirtual(boxed, result.getName() + "Value", signature(result));
            }
        }
        code.return_(TypeKind.from(result));
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.ofDescriptor(type.descriptorString());
    }

    private static MethodTypeDesc signature(Class<?> result, Class<?>... parameters) {
        return MethodType.methodType(result, parameters).describeConstable().orElseThrow();
    }
}
