<?xml version="1.0" encoding="utf-8"?>
<!-- From Android 12 on, `allowBackup` does not stop the transfer to a new phone. The settings name a register that is not transferred. -->
<data-extraction-rules>
    <cloud-backup>
        <exclude domain="sharedpref" path="." />
    </cloud-backup>
    <device-transfer>
        <exclude domain="sharedpref" path="." />
    </device-transfer>
</data-extraction-rules>
