<?xml version="1.0" encoding="UTF-8"?>
<lint>
    <!-- The target is raised once the screens are tested on it, not when lint learns of a newer Android. -->
    <issue id="OldTargetApi" severity="ignore" />
</lint>
