package dev.reknit.weaver.check;

/** Validates one type of annotation. */
public interface Check {
    /** Validates one use of the annotation, and adds every problem found. */
    void check(AnnotationUse annotationUse, Problems problems);
}
