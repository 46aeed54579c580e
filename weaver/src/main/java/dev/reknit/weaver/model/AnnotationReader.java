package dev.reknit.weaver.model;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.utility.OpenedClassReader;

/** Collects the values of an annotation and adds it to a list when they are complete. */
class AnnotationReader extends AnnotationVisitor {
    private final String descriptor;
    private final List<? super AnnotationModel> into;
    private final Map<String, Object> values = new LinkedHashMap<>();

    AnnotationReader(String descriptor, List<? super AnnotationModel> into) {
        super(OpenedClassReader.ASM_API);
        this.descriptor = descriptor;
        this.into = into;
    }

    Map<String, Object> values() {
        return values;
    }

    @Override
    public void visit(String name, Object value) {
        values.put(name, value.getClass().isArray() ? elements(value) : value);
    }

    private static List<Object> elements(Object array) {
        List<Object> elements = new ArrayList<>();
        for (int i = 0; i < java.lang.reflect.Array.getLength(array); i++) {
            elements.add(java.lang.reflect.Array.get(array, i));
        }
        return elements;
    }

    @Override
    public void visitEnum(String name, String descriptor, String value) {
        values.put(name, new AnnotationModel.EnumValue(descriptor, value));
    }

    @Override
    public AnnotationVisitor visitAnnotation(String name, String descriptor) {
        List<Object> one = new ArrayList<>();
        return new AnnotationReader(descriptor, one) {
            @Override
            public void visitEnd() {
                super.visitEnd();
                values.put(name, one.get(0));
            }
        };
    }

    @Override
    public AnnotationVisitor visitArray(String name) {
        List<Object> elements = new ArrayList<>();
        values.put(name, elements);
        return new AnnotationVisitor(api) {
            @Override
            public void visit(String unnamed, Object value) {
                elements.add(value);
            }

            @Override
            public void visitEnum(String unnamed, String descriptor, String value) {
                elements.add(new AnnotationModel.EnumValue(descriptor, value));
            }

            @Override
            public AnnotationVisitor visitAnnotation(String unnamed, String descriptor) {
                return new AnnotationReader(descriptor, elements);
            }
        };
    }

    @Override
    public void visitEnd() {
        into.add(new AnnotationModel(descriptor, values));
    }

    /** Reads the default value of an annotation attribute, which ASM reports without a name. */
    static final class Default extends AnnotationReader {
        private final Map<String, Object> into;
        private final String attribute;

        Default(String attribute, Map<String, Object> into) {
            super("", new ArrayList<AnnotationModel>());
            this.into = into;
            this.attribute = attribute;
        }

        @Override
        public void visitEnd() {
            values().values().forEach(each -> into.put(attribute, each));
        }
    }
}
