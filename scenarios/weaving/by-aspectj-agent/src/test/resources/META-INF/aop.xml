<!DOCTYPE aspectj PUBLIC "-//AspectJ//DTD//EN" "https://www.eclipse.org/aspectj/dtd/aspectj.dtd">
<!-- What an application says: which of its classes are woven. The aspect is named in the extension's own file. -->
<aspectj>
    <weaver>
        <include within="dev.reknit.scenarios..*"/>
        <include within="com.acme..*"/>
    </weaver>
</aspectj>
