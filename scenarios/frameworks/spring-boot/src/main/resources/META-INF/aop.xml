<aspectj>
    <weaver>
        <include within="com.acme.shop..*"/>
        <!-- Is durable, which takes Reknit's weaver. -->
        <exclude within="com.acme.shop.Points"/>
    </weaver>
</aspectj>
